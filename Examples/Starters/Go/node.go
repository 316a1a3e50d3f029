// A node for the workload echo. Run `go doc -all ./maelstrom` to see what a handler can use.
package main

import "node/maelstrom"

func main() {
	// Handlers and timers run concurrently, so protect your state with a sync.Mutex.

	maelstrom.On("echo", func(request maelstrom.Message) (maelstrom.Fields, error) {
		var body struct{ Echo any }
		if err := request.Decode(&body); err != nil {
			return nil, err
		}
		return maelstrom.Fields{"echo": body.Echo}, nil
	})

	maelstrom.Run()
}
