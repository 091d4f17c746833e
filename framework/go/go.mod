module raftlab

go 1.22
