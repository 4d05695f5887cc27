// A service with the client for Go. Start it with: go run . 127.0.0.1:3000
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"flagsmesh"
)

func checkoutPage(flags *flagsmesh.Client, user string) string {
	if flags.IsEnabled("new-checkout", flagsmesh.Context{"targetingKey": user}) {
		return "new"
	}
	return "old"
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	flags, err := flagsmesh.Connect(ctx, flagsmesh.Options{
		URLs:   strings.Split(os.Getenv("FLAGS_URL"), ","),
		APIKey: os.Getenv("FLAGS_API_KEY"),
	})
	if err != nil {
		log.Fatal(err)
	}

	http.HandleFunc("GET /checkout", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, checkoutPage(flags, r.FormValue("user")))
	})
	http.HandleFunc("POST /orders", func(_ http.ResponseWriter, r *http.Request) {
		flags.TrackValue("purchase", flagsmesh.Context{"targetingKey": r.FormValue("user")}, 9.5)
	})
	server := &http.Server{Addr: os.Args[1]}
	go func() {
		log.Print(server.ListenAndServe())
		stop()
	}()

	<-ctx.Done()
	ending, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := errors.Join(server.Shutdown(ending), flags.Close(ending)); err != nil {
		log.Print(err)
	}
}
