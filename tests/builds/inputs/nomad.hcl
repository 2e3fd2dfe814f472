server {
  enabled = true
  bootstrap_expect = 3
  raft_multiplier = 2
}
