# Prints the report of the whole campaign of campaign.yaml, and fails unless it has passed.
apiVersion: batch/v1
kind: Job
metadata:
  name: piccolo-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: IMAGE # `run` fills it in
          command:
            - /bin/sh
            - -c
            - exec piccolo run merge /out/shard-*.jsonl --junit /out/junit.xml
          volumeMounts:
            - { name: out, mountPath: /out }
      volumes:
        - name: out
          persistentVolumeClaim: { claimName: piccolo-out }
