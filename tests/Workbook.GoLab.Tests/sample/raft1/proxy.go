package raft

// Since 2026, the course's tester has a file of this name. It can't compile here either.

import "sample/tester1"

type Rfproxy struct{ client *tester.DaemonClnt }
