// Evaluates a flag over OFREP. The provider returns the default if FLAGS_URL fails, so use a load balancer.
// go get github.com/open-feature/go-sdk github.com/open-feature/go-sdk-contrib/providers/ofrep
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/open-feature/go-sdk-contrib/providers/ofrep"
	"github.com/open-feature/go-sdk/openfeature"
)

func main() {
	url, key := os.Getenv("FLAGS_URL"), os.Getenv("FLAGS_API_KEY")
	provider := ofrep.NewProvider(url, ofrep.WithApiKeyAuth(key), ofrep.WithTimeout(time.Second))
	if err := openfeature.SetProviderAndWait(provider); err != nil {
		panic(err)
	}
	flags := openfeature.NewClient("shop")

	user := openfeature.NewEvaluationContext("user-1", map[string]any{"country": "DE"})
	fmt.Println("new-checkout:", flags.Boolean(context.Background(), "new-checkout", false, user))

	// Track of OpenFeature sends nothing with this provider.
	events := `{"events": [{"event": "purchase", "context": {"targetingKey": "user-1", "country": "DE"}, "value": 9.5}]}`
	request, err := http.NewRequest("POST", url+"/track", strings.NewReader(events))
	if err != nil {
		panic(err)
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "X-Api-Key": {key}}
	response, err := (&http.Client{Timeout: time.Second}).Do(request)
	if err != nil {
		panic(err)
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		panic(response.Status)
	}
}
