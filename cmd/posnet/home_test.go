package main

import "testing"

// The quotes keep the shell from expanding the paths, as it also does after "--dir=".
func TestTildeIsTheHomeDirectory(t *testing.T) {
	t.Parallel()

	home := t.TempDir()
	s := newProject(t).with("HOME=" + home)

	s.run(`posnet init single -f '~/net.yaml'; test -f ~/net.yaml`)
	s.run(`printf '#!/bin/sh\nposnet mine' >~/mine; chmod +x ~/mine`)
	s.with("POSNET_DIR=~/chains").prints(`posnet up -f '~/net.yaml'`+freePorts+` --console-port 0 -- '~/mine'`, "^mined block")
	s.prints(`posnet verify '~/chains'`, "sound")

	s.with("HOME=").fails(`posnet up '--dir=~/chains'`+freePorts+" -- true", "HOME")
	s.with("HOME=", "POSNET_DIR=~/chains").fails("posnet up"+freePorts+" -- true", "HOME")
	s.run(`test ! -e './~'`)
}
