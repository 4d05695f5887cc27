package flagsmesh

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"flagsmesh/internal/engine"
)

const (
	remoteResultsMax = 10_000
	// remoteFreshFor is the time for which a result of an unchanged flag needs no request. It can depend on the clock.
	remoteFreshFor = 5 * time.Second
	// remotePause is the time without requests to a node that has failed, so that few evaluations wait for the timeout.
	remotePause = 2 * time.Second
	// remoteFailuresMax is the number of consecutive failures before a pause. One slow response says nothing about the next.
	remoteFailuresMax = 3
	// remoteRetries limits the retries after 503. A load balancer usually passes each to another node.
	remoteRetries = 3
)

type remoteResult struct {
	Evaluation
	flag       *engine.Flag
	freshUntil time.Time
}

// remoteEvaluator asks a node for the results that the client cannot compute.
// It serves the last results while no node responds.
type remoteEvaluator struct {
	transport *transport
	tallies   *engine.Tallies
	node      func() string

	mutex       sync.Mutex
	results     map[string]remoteResult
	err         error
	failures    int
	pausedNode  string
	pausedUntil time.Time
}

func (r *remoteEvaluator) evaluate(ctx context.Context, flag *engine.Flag, c Context) Evaluation {
	if c == nil {
		c = Context{}
	}
	body, err := json.Marshal(map[string]any{"flagKey": flag.Key, "context": c})
	if err != nil {
		return engine.Failure("INVALID_CONTEXT", err.Error())
	}
	node, now := r.node(), time.Now()
	r.mutex.Lock()
	last, isKnown := r.results[string(body)]
	earlierFailures := r.failures
	isPaused := node == r.pausedNode && now.Before(r.pausedUntil)
	r.mutex.Unlock()
	if isFresh := last.flag == flag && now.Before(last.freshUntil); !isFresh && !isPaused {
		var result Evaluation
		question := request{path: "/evaluate", timeout: r.transport.options.RemoteTimeout, body: body}
		_, err := r.transport.send(ctx, node, question, &result)
		for retry := 0; retry < remoteRetries && hasStatus(err, 503); retry++ {
			_, err = r.transport.send(ctx, node, question, &result)
		}
		switch {
		case err == nil:
			r.remember(string(body), remoteResult{result, flag, now.Add(remoteFreshFor)})
			return result
		case isRefusedContent(err):
			return engine.Failure("INVALID_CONTEXT", err.Error())
		case ctx.Err() == nil:
			r.noteFailure(node, err, earlierFailures)
		}
	}
	if !isKnown {
		last.Evaluation = engine.Failure("GENERAL", "The flag needs a node, and none has responded.")
	}
	// The node counts only the evaluations that it answers.
	r.tallies.Of(flag.Key, last.Evaluation).Add(1)
	return last.Evaluation
}

func (r *remoteEvaluator) remember(question string, result remoteResult) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// The order of a map is random, so this removes any result.
	for other := range r.results {
		if len(r.results) < remoteResultsMax {
			break
		}
		delete(r.results, other)
	}
	r.results[question], r.err, r.failures = result, nil, 0
}

func (r *remoteEvaluator) noteFailure(node string, err error, earlierFailures int) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.err == nil {
		r.transport.options.Logger.Warn("cannot evaluate a flag at a node", "error", err)
	}
	// Concurrent requests fail together, and count as one failure.
	if r.err = err; r.failures == earlierFailures {
		r.failures++
	}
	if r.failures >= remoteFailuresMax {
		r.pausedNode, r.pausedUntil = node, time.Now().Add(remotePause)
	}
}

func (r *remoteEvaluator) lastError() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.err
}
