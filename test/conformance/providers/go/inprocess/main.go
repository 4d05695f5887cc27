// Evaluates in process with the published providers for Go, and prints each new result. Arguments: the protocol (flagd
// or goff), and the host and port of the mesh.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	flagd "github.com/open-feature/go-sdk-contrib/providers/flagd/pkg"
	goff "github.com/open-feature/go-sdk-contrib/providers/go-feature-flag/pkg"
	of "github.com/open-feature/go-sdk/openfeature"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

type apiKey string

func (key apiKey) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(key)}, nil
}

func (apiKey) RequireTransportSecurity() bool { return false }

func provider(protocol, host, port string) (of.FeatureProvider, error) {
	if protocol == "goff" {
		// The defaults of two minutes would only prolong the test.
		return goff.NewProvider(goff.ProviderOptions{
			Endpoint:                     "http://" + host + ":" + port,
			APIKey:                       os.Getenv("FLAGS_API_KEY"),
			FlagChangePollingInterval:    100 * time.Millisecond,
			DataCollectorCollectInterval: 100 * time.Millisecond,
		})
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil, err
	}
	// These options replace the provider's own, so they must include the transport credentials.
	credentials := flagd.WithGrpcDialOptionsOverride([]grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithPerRPCCredentials(apiKey(os.Getenv("FLAGS_API_KEY"))),
	})
	// The default deadline of 0.5 s is too short for a busy machine.
	return flagd.NewProvider(flagd.WithInProcessResolver(), flagd.WithHost(host), flagd.WithPort(uint16(number)), flagd.WithDeadline(30_000), credentials)
}

func main() {
	created, err := provider(os.Args[1], os.Args[2], os.Args[3])
	if err == nil {
		err = of.SetProviderAndWait(created)
	}
	if err != nil {
		log.Fatal(err)
	}
	client, last := of.NewClient("app"), ""
	for ; ; time.Sleep(10 * time.Millisecond) {
		pro := client.String(context.Background(), "color", "none", of.NewEvaluationContext("user-7", map[string]any{"plan": "pro"}))
		free := client.String(context.Background(), "color", "none", of.NewEvaluationContext("user-8", nil))
		if values := pro + " " + free; values != last {
			last = values
			fmt.Println(values)
		}
	}
}
