# A campaign as an indexed Job, for Kubernetes 1.29 or later: each pod runs the shard that
# JOB_COMPLETION_INDEX names. The script `run` starts it, and merge.yaml gives the verdict.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: piccolo-out
spec:
  accessModes: [ReadWriteMany] # set storageClassName if the default class cannot do this
  resources:
    requests: { storage: 10Gi }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: piccolo-campaign
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  # A shard with a failing seed would fail again, and must not stop the others.
  backoffLimitPerIndex: 0
  # An evicted shard runs again, once its old pod has stopped writing the log.
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: IMAGE # `run` fills it in
          command:
            - /bin/sh
            - -c
            - >-
              exec piccolo run --seeds 1..2000 --jobs 1
              --jsonl /out/shard-$JOB_COMPLETION_INDEX.jsonl --out /out/failures
          env:
            - name: PICCOLO_SHARDS # equal to `completions`, which a pod is not told
              value: "8"
          resources:
            requests: { cpu: "1", memory: 512Mi }
            limits: { memory: 4Gi }
          volumeMounts:
            - { name: out, mountPath: /out }
      volumes:
        - name: out
          persistentVolumeClaim: { claimName: piccolo-out }
