/* The scenario that the page opens on. It has no checks and names no node, so it stays valid when it is edited. */
export const WELCOME = `{
  "name": "my-cluster",
  "seed": 1,
  "duration": "10s",
  "cluster": {
    "nodes": 5,
    "raft": {"preset": "paper"}
  },
  "network": {"latency": {"uniform": ["8ms", "14ms"]}},
  "timeline": []
}
`;
