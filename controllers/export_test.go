package controllers

import "github.com/posnet/posnet/internal/control/timing"

func (o *Options) SetTiming(t timing.Overrides) { o.timing = t }

func (o *Options) SetQueue(create func(string, rateLimiter) workQueue) { o.newQueue = create }
