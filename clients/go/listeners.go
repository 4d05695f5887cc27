package flagsmesh

import (
	"log/slog"
	"slices"
	"sync"
	"time"
)

const listenerPatience = 2 * time.Second

// listeners run one at a time on their own goroutine, so that a blocked one cannot hold up changes.
type listeners struct {
	all sync.Map // The keys have the type *func([]string).
	log *slog.Logger
	// isServerless makes Refresh wait for the listeners, because the process may be frozen afterward.
	isServerless bool

	mutex     sync.Mutex // Guards the remaining fields.
	pending   []string   // The keys of all changes since the running call began.
	isRunning bool
	isBlocked bool
	failure   string // Describes a failure during the last call.
}

// notify gives the listeners time to finish before the next change, unless they are already behind.
func (l *listeners) notify(keys []string) {
	if !l.enqueue(keys) {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for keys := l.next(); keys != nil; keys = l.next() {
			// The application's logger can panic too.
			_ = isolate(func() { l.call(keys) })
		}
	}()
	select {
	case <-done:
	case <-time.After(listenerPatience):
		l.mutex.Lock()
		l.isBlocked = l.isRunning
		l.mutex.Unlock()
		if l.log.Warn("a listener is blocked"); l.isServerless {
			<-done
		}
	}
}

func (l *listeners) enqueue(keys []string) (wasIdle bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.pending = append(l.pending, keys...)
	slices.Sort(l.pending)
	l.pending = slices.Compact(l.pending)
	wasIdle, l.isRunning, l.failure = !l.isRunning, true, ""
	return wasIdle
}

func (l *listeners) next() (keys []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if keys, l.pending = l.pending, nil; keys == nil {
		l.isRunning, l.isBlocked = false, false
	}
	return keys
}

func (l *listeners) call(keys []string) {
	for listener := range l.all.Range {
		if err := isolate(func() { (*listener.(*func([]string)))(slices.Clone(keys)) }); err != nil {
			l.mutex.Lock()
			l.failure = "A listener failed: " + err.Error()
			l.mutex.Unlock()
			l.log.Warn("a listener failed", "error", err)
		}
	}
}

func (l *listeners) warnings() (blocked, failure string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.isBlocked {
		blocked = "A listener is blocked. Flags stay current, but other listeners have to wait."
	}
	return blocked, l.failure
}
