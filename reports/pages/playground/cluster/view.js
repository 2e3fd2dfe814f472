export class ClusterTest {}
