# An indexed Job: a pod a shard, all writing to one volume. Build the image (Containerfile), make a
# claim that many nodes may write to (ReadWriteMany), set FILE, SEEDS and SHARDS (also completions), then:
#   kubectl apply -f kubernetes.yaml
# It needs Kubernetes 1.29 (backoffLimitPerIndex). When it has completed, anywhere with the volume:
#   scripts/launch/merge SHARDS /shards [the shards' flags]
apiVersion: batch/v1
kind: Job
metadata:
  name: raftsim-sweep
spec:
  completions: 8
  parallelism: 8
  completionMode: Indexed
  backoffLimitPerIndex: 3 # a shard that was interrupted continues where it stopped
  podReplacementPolicy: Failed # never two pods on one shard
  podFailurePolicy:
    rules:
      - action: Ignore # an eviction is no failure of the shard
        onPodConditions: [{type: DisruptionTarget}]
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 604800
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000}
      containers:
        - name: raftsim
          image: registry.example/raftsim
          env:
            - {name: FILE, value: scenarios/leader-crash.json}
            - {name: SEEDS, value: 1..1000000}
            - {name: SHARDS, value: "8"}
          command: [sh, -c, 'exec scripts/launch/shard $((JOB_COMPLETION_INDEX + 1)) "$FILE" "$SEEDS" "$SHARDS" /shards --jobs 2']
          resources:
            requests: {cpu: "2", memory: 256Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: shards, mountPath: /shards}
      volumes:
        - name: shards
          persistentVolumeClaim:
            claimName: raftsim-shards
