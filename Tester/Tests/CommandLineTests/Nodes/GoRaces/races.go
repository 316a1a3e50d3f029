// Two goroutines move money between two accounts or open a pool, in the way that the first argument selects.
package main

import (
	"os"
	"sync"
)

var balances = map[int]int{0: 0}

func transfer(from, to *sync.Mutex, done *sync.WaitGroup) {
	from.Lock()
	to.Lock()
	balances[0]++
	to.Unlock()
	from.Unlock()
	done.Done()
}

type pool struct {
	lock    sync.Mutex
	isReady bool
	opened  int
}

//go:noinline
func (p *pool) init(done *sync.WaitGroup) {
	p.lock.Lock()
	isReady := p.isReady
	p.lock.Unlock()
	if !isReady {
		p.lock.Lock()
		p.isReady = true
		if p.opened++; p.opened > 1 {
			panic("opened twice")
		}
		p.lock.Unlock()
	}
	done.Done()
}

func main() {
	var a, b, c, d sync.Mutex
	var done sync.WaitGroup
	done.Add(2)
	if os.Args[1] == "init" {
		var p pool
		go p.init(&done)
		go p.init(&done)
		done.Wait()
		return
	}
	go transfer(&a, &b, &done)
	switch os.Args[1] {
	case "deadlock":
		go transfer(&b, &a, &done)
	case "map":
		go transfer(&c, &d, &done)
	default:
		go transfer(&a, &b, &done)
	}
	done.Wait()
}
