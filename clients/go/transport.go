package flagsmesh

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

var errSilent = errors.New("the node does not respond in time")

// NodeError is a response with which a node has rejected a request.
type NodeError struct {
	Node       string
	Status     int
	Detail     string
	RetryAfter time.Duration
}

func (e *NodeError) Error() string {
	return fmt.Sprintf("%s returns %d: %s", e.Node, e.Status, e.Detail)
}

func hasStatus(err error, statuses ...int) bool {
	var rejection *NodeError
	return errors.As(err, &rejection) && slices.Contains(statuses, rejection.Status)
}

func isRefusedKey(err error) bool { return hasStatus(err, 401, 403) }

// isRefusedContent reports whether a repetition of the request would fail too.
func isRefusedContent(err error) bool { return hasStatus(err, 400, 413, 422) }

func retryAfter(err error) time.Duration {
	var rejection *NodeError
	if errors.As(err, &rejection) {
		return min(rejection.RetryAfter, time.Minute)
	}
	return 0
}

type request struct {
	path    string
	timeout time.Duration // The time without progress after which the request fails.
	body    []byte
	headers map[string]string
	// Nodes confirm a report with 202, so any other success comes from a proxy.
	isReport bool
}

// response is an open response. Reading fails if no data arrives within the timeout.
type response struct {
	*http.Response
	timeout time.Duration
	timer   *time.Timer
	cancel  context.CancelCauseFunc
}

func (r *response) Read(buffer []byte) (int, error) {
	r.timer.Reset(r.timeout)
	defer r.timer.Stop()
	return r.Body.Read(buffer)
}

func (r *response) Close() {
	r.timer.Stop()
	r.Body.Close()
	r.cancel(nil)
}

type transport struct {
	options  Options
	client   http.Client
	instance string
	proxied  sync.Map // The hosts whose last direct request has failed.
}

func newTransport(options Options) *transport {
	// Nodes keep 64 characters.
	t := &transport{options: options, instance: fmt.Sprintf("%.55s:%d", url.PathEscape(options.Instance), os.Getpid())}
	if t.client.Transport = options.Transport; options.Transport == nil {
		// With HTTP/2, a new stream would reuse the connection to a node that hangs.
		t.client.Transport = &http.Transport{Proxy: t.proxyFor, MaxIdleConnsPerHost: 8, IdleConnTimeout: time.Minute}
	}
	// A redirect could send the key to another host.
	t.client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return t
}

// proxyFor uses HTTPS_PROXY and its relatives second, because such a proxy often cannot reach internal servers.
func (t *transport) proxyFor(sent *http.Request) (*url.URL, error) {
	if _, ok := t.proxied.Load(sent.URL.Host); !ok {
		return nil, nil
	}
	return http.ProxyFromEnvironment(sent)
}

// do sends a request. After a failure, the next one takes the other route, on a new connection.
func (t *transport) do(sent *http.Request) (*http.Response, error) {
	_, isProxied := t.proxied.Load(sent.URL.Host)
	received, err := t.client.Do(sent)
	if sent.Context().Err() != nil && strings.HasSuffix(sent.URL.Path, "/evaluate") {
		// One caller has run out of time, which is no reason to reroute the others.
		return received, err
	}
	if err != nil {
		t.proxied.Store(sent.URL.Host, nil)
		t.client.CloseIdleConnections()
	}
	if isProxied && (err != nil || received.StatusCode >= 400) {
		t.proxied.Delete(sent.URL.Host)
	}
	return received, err
}

// send decodes the body of the response into result, unless the status is 304 or result is nil.
func (t *transport) send(ctx context.Context, node string, r request, result any) (http.Header, error) {
	received, err := t.open(ctx, node, r)
	if err != nil {
		return nil, err
	}
	defer received.Close()
	body, err := io.ReadAll(received)
	if err == nil && result != nil && received.StatusCode != http.StatusNotModified {
		err = json.Unmarshal(body, result)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the response of %s: %w", node, err)
	}
	return received.Header, nil
}

func (t *transport) open(ctx context.Context, node string, r request) (*response, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	opened := &response{timeout: r.timeout, cancel: cancel}
	opened.timer = time.AfterFunc(r.timeout, func() { cancel(errSilent) })
	sent, err := t.newRequest(ctx, node, r)
	if err == nil {
		opened.Response, err = t.do(sent)
	}
	if opened.timer.Stop(); err != nil {
		cancel(nil)
		return nil, err
	}
	isSuccess := opened.StatusCode == http.StatusAccepted || (opened.StatusCode < 300 && !r.isReport)
	if isSuccess || (opened.StatusCode == http.StatusNotModified && r.body == nil) {
		return opened, nil
	}
	defer opened.Close()
	// A proxy can send any text instead of a problem document.
	var problem struct{ Detail string }
	_ = json.NewDecoder(io.LimitReader(opened, 1<<16)).Decode(&problem)
	seconds, _ := strconv.Atoi(opened.Header.Get("Retry-After"))
	return nil, &NodeError{node, opened.StatusCode, problem.Detail, time.Duration(seconds) * time.Second}
}

func (t *transport) newRequest(ctx context.Context, node string, r request) (*http.Request, error) {
	method, query := http.MethodGet, t.options.scope()
	if r.body != nil {
		method = http.MethodPost
	}
	sent, err := http.NewRequestWithContext(ctx, method, node+r.path+"?"+query.Encode(), bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	sent.Header.Set("User-Agent", "flags-mesh-go/"+Version)
	sent.Header.Set("Flags-Instance", t.instance)
	sent.Header.Set("Content-Type", "application/json")
	// An empty entry is not sent. It lets net/http repeat a POST if the node has closed an idle connection.
	sent.Header["Idempotency-Key"] = nil
	if t.options.APIKey != "" {
		sent.Header.Set("X-Api-Key", t.options.APIKey)
	}
	for name, value := range r.headers {
		sent.Header.Set(name, value)
	}
	return sent, nil
}

// pause waits for a duration, or until the context ends.
func pause(ctx context.Context, duration time.Duration) {
	select {
	case <-time.After(duration):
	case <-ctx.Done():
	}
}
