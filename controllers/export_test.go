package controllers

func (o *Options) SetQueue(create func(string, rateLimiter) workQueue) { o.newQueue = create }
