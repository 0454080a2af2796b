# Keeps the volume of campaign.yaml mounted, so that `run` can copy the failures from it.
apiVersion: v1
kind: Pod
metadata:
  name: piccolo-download
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  containers:
    - name: download
      image: IMAGE # `run` fills it in
      command: [sleep, "3600"]
      volumeMounts:
        - { name: out, mountPath: /out }
  volumes:
    - name: out
      persistentVolumeClaim: { claimName: piccolo-out }
