package node

import (
	"fmt"

	"github.com/posnet/posnet/node/config"
)

// checkOptions checks each file, and that they match.
func checkOptions(o Options) error {
	if err := o.Genesis.Check(); err != nil {
		return err
	}
	if err := o.Config.Check(); err != nil {
		return err
	}
	key := o.Keys.Sign.Public()
	if !o.Config.Key.IsZero() && o.Config.Key != key {
		return fmt.Errorf("keys: they are not those that the config file names for validator %s: use its key file", o.Config.Name)
	}
	for _, v := range o.Genesis.Validators {
		same := v.Key == key && v.VRFKey == o.Keys.VRF.Public()
		meant := v.Key == key || v.Name == o.Config.Name && o.Config.Key.IsZero()
		if meant && !same {
			return fmt.Errorf("keys: they are not those that the genesis file names for validator %s: use its key file", v.Name)
		}
	}
	return checkSeededListeners(o)
}

// checkSeededListeners keeps a chain whose validators' keys are no secret from other hosts, also if its nodes are run by hand.
func checkSeededListeners(o Options) error {
	if _, isSeeded := o.Genesis.CreationSeed(); !isSeeded {
		return nil
	}

	listen := o.Config.Listen
	for _, address := range []string{listen.P2P, listen.API, listen.Console, listen.Metrics} {
		if address != "" && !config.IsLoopback(address) {
			return fmt.Errorf("config: listen has %s, but a chain with a seed listens only on loopback, because anyone can "+
				"derive its validators' keys: use 127.0.0.1, or create a chain without --seed", address)
		}
	}
	return nil
}
