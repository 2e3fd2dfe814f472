// Writer sends concurrent writes through a system's own client library, with the library's default
// settings. scripts/real/servers builds it, and scripts/real/clients runs it:
//
//	writer etcd|nomad INTERVAL DEADLINE DURATION HOST...
//
// It prints "ready" when it begins, and then one JSON line for each finished request.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	nomad "github.com/hashicorp/nomad/api"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A request's times count from the start of the first request.
type request struct {
	StartMs int64  `json:"start_ms"`
	EndMs   int64  `json:"end_ms"`
	Host    string `json:"host"`  // empty if the library does not report it
	Error   string `json:"error"` // empty for a success
}

// A writeFunc stores a value, and returns the host that got the request.
type writeFunc func(ctx context.Context, value string) (string, error)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// connectEtcd leaves the choice of a host to clientv3. Each member must be named after its host.
func connectEtcd(hosts []string) writeFunc {
	var config clientv3.Config
	for _, host := range hosts {
		config.Endpoints = append(config.Endpoints, host+":2379")
	}
	client := must(clientv3.New(config))
	names := map[uint64]string{}
	for _, member := range must(client.MemberList(context.Background())).Members {
		names[member.ID] = member.Name
	}
	return func(ctx context.Context, value string) (string, error) {
		reply, err := client.Put(ctx, "raftsim", value)
		if err != nil {
			return "", err
		}
		return names[reply.Header.MemberId], nil
	}
}

// connectNomad acts as a load balancer without health checks, because Nomad's library takes only one
// address. The hosts take turns, and a host that refuses the connection is skipped.
func connectNomad(hosts []string) writeFunc {
	var clients []*nomad.Client
	for _, host := range hosts {
		config := nomad.DefaultConfig()
		config.Address = "http://" + host + ":4646"
		clients = append(clients, must(nomad.NewClient(config)))
	}
	var turns atomic.Int64
	return func(ctx context.Context, value string) (host string, err error) {
		namespace := &nomad.Namespace{Name: "raftsim", Description: value}
		first := int(turns.Add(1))
		for skipped := range hosts {
			turn := (first + skipped) % len(hosts)
			host = hosts[turn]
			_, err = clients[turn].Namespaces().Register(namespace, new(nomad.WriteOptions).WithContext(ctx))
			if !errors.Is(err, syscall.ECONNREFUSED) {
				break
			}
			turns.Add(1)
		}
		return host, err
	}
}

func main() {
	connect := map[string]func([]string) writeFunc{"etcd": connectEtcd, "nomad": connectNomad}
	if len(os.Args) < 6 || connect[os.Args[1]] == nil {
		log.Fatal("usage: writer etcd|nomad INTERVAL DEADLINE DURATION HOST...")
	}
	interval := must(time.ParseDuration(os.Args[2]))
	deadline := must(time.ParseDuration(os.Args[3]))
	duration := must(time.ParseDuration(os.Args[4]))
	write := connect[os.Args[1]](os.Args[5:])

	fmt.Println("ready")
	start := time.Now()
	var pending sync.WaitGroup
	for number := range int(duration / interval) {
		time.Sleep(time.Until(start.Add(time.Duration(number) * interval)))
		pending.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), deadline)
			defer cancel()
			result := request{StartMs: time.Since(start).Milliseconds()}
			host, err := write(ctx, strconv.Itoa(number))
			result.EndMs, result.Host = time.Since(start).Milliseconds(), host
			if err != nil {
				result.Error = err.Error()
			}
			fmt.Printf("%s\n", must(json.Marshal(result)))
		})
	}
	pending.Wait()
}
