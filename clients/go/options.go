package flagsmesh

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

// Version is the release of Flags to which this client belongs.
const Version = "0.6.0"

// Options is the configuration of a client. Only URLs is required.
type Options struct {
	// URLs are nodes or a load balancer. One reachable URL is sufficient, because nodes name each other.
	URLs []string
	// APIKey is a key with the role evaluate.
	APIKey string
	// Namespace and Environment are by default the only ones of the key, or "default".
	Namespace, Environment string
	// Cache is a file from which the client starts if no node responds. Processes can share it.
	Cache string
	// DisableDiscovery makes the client use only URLs.
	DisableDiscovery bool
	// Instance is the name of this machine in receipts, by default the host name. The client adds the process id.
	Instance string
	// RemoteTimeout limits the wait for a node that evaluates one of Status.RemoteFlags. The default is 250 ms.
	RemoteTimeout time.Duration
	// ReportInterval is the maximum time between reports of usage and events. The default is one minute.
	ReportInterval time.Duration
	// Serverless is for functions, which run only during a request. The client has no goroutines and no stream.
	// Call Refresh before each request, and Flush after it.
	Serverless bool
	// Transport sends the requests, for example with a private certificate authority.
	Transport http.RoundTripper
	// Logger receives warnings. The default is slog.Default().
	Logger *slog.Logger
}

func (o Options) withDefaults() (Options, error) {
	if len(o.URLs) == 0 {
		return o, errors.New("flagsmesh: URLs must name at least one node, such as http://127.0.0.1:8080")
	}
	if o.RemoteTimeout < 0 || o.ReportInterval < 0 {
		return o, errors.New("flagsmesh: RemoteTimeout and ReportInterval must not be negative")
	}
	urls := make([]string, len(o.URLs))
	for index, given := range o.URLs {
		if urls[index] = strings.TrimRight(strings.TrimSpace(given), "/"); !isNodeURL(urls[index]) {
			return o, fmt.Errorf("flagsmesh: %q is not the URL of a node, such as http://127.0.0.1:8080", given)
		}
	}
	host, _ := os.Hostname()
	o.URLs, o.APIKey, o.Instance = urls, strings.TrimSpace(o.APIKey), cmp.Or(o.Instance, host)
	o.RemoteTimeout = cmp.Or(o.RemoteTimeout, 250*time.Millisecond)
	o.ReportInterval = cmp.Or(o.ReportInterval, time.Minute)
	o.Logger = cmp.Or(o.Logger, slog.Default()).With("component", "flagsmesh")
	return o, nil
}

// scope returns the query parameters of all requests. The node takes missing ones from the key.
func (o Options) scope() url.Values {
	query := url.Values{}
	for name, value := range map[string]string{"namespace": o.Namespace, "environment": o.Environment} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return query
}

// keyDigest identifies the API key in the cache. It is empty if the options leave nothing for the key to select.
func (o Options) keyDigest() string {
	if o.Namespace != "" && o.Environment != "" {
		return ""
	}
	return fmt.Sprintf("%x", crc32.ChecksumIEEE([]byte(o.APIKey)))
}

func isNodeURL(text string) bool {
	parsed, err := url.Parse(text)
	return err == nil && (parsed.Scheme == "http" || parsed.Scheme == "https") && parsed.Host != ""
}
