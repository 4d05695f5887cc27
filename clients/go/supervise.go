package flagsmesh

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const restartDelay = time.Second

// supervise restarts a task until ctx ends. Tasks run the application's code, such as its Transport and Logger.
func supervise(ctx context.Context, task func(context.Context), fail func(error)) {
	for ctx.Err() == nil {
		if err := isolate(func() { task(ctx) }); err != nil {
			_ = isolate(func() { fail(err) })
			pause(ctx, restartDelay)
		}
	}
}

// isolate turns a panic into an error. It uses a goroutine, because recover cannot stop runtime.Goexit.
func isolate(run func()) error {
	result := make(chan error)
	go func() {
		err := errors.New("the goroutine exited")
		defer func() {
			if reason := recover(); reason != nil {
				err = fmt.Errorf("panic: %v", reason)
			}
			result <- err
		}()
		run()
		err = nil
	}()
	return <-result
}
