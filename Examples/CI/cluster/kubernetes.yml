# The Jobs of a sweep. kubernetes.sh fills in the name, the seeds and the image. They need:
# - Kubernetes 1.33 or newer, in which backoffLimitPerIndex is stable;
# - a namespace that allows privileged Pods, as the label pod-security.kubernetes.io/enforce=privileged does;
# - a PersistentVolumeClaim named eddy-results, with the access mode ReadWriteMany, to which root can write.
apiVersion: batch/v1
kind: Job
metadata:
  name: __NAME__-shards
spec:
  completionMode: Indexed
  # The number of shards is also in the command.
  completions: 4
  parallelism: 4
  # With backoffLimit instead, a failing shard would stop the others.
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      # An evicted or preempted shard resumes in a new Pod.
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      # A retry cannot change Invalid, Unknown or a usage error.
      - action: FailIndex
        onExitCodes: {operator: In, values: [1, 2, 254]}
  # Two Pods must not write to one findings file.
  podReplacementPolicy: Failed
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      nodeSelector: {kubernetes.io/os: linux, kubernetes.io/arch: amd64}
      containers:
        - name: shard
          image: "__IMAGE__"
          # Kubernetes counts from 0, and Eddy from 1. Kubernetes replaces $$ with $. The last argument is the number of CPUs.
          command: [bash, -c, 'cluster/shard.sh "$$((JOB_COMPLETION_INDEX + 1))/4" 2']
          env:
            - {name: SWEEP_SEEDS, value: "__SEEDS__"}
            - {name: SWEEP_RESULTS, value: /results/__NAME__}
          resources:
            requests: {cpu: "2", memory: 4Gi}
          # Eddy needs ptrace, namespaces and mounts. A privileged Pod has root on its node, so test only code that you trust.
          securityContext: {privileged: true}
          volumeMounts:
            - {name: results, mountPath: /results}
            # The services' writable layers cannot be on the container's own overlayfs.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: results, persistentVolumeClaim: {claimName: eddy-results}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: __NAME__-merge
spec:
  # A Job cannot depend on another, so kubernetes.sh starts this one when all shards have ended.
  suspend: true
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      nodeSelector: {kubernetes.io/os: linux, kubernetes.io/arch: amd64}
      containers:
        - name: merge
          image: "__IMAGE__"
          command: [cluster/merge.sh]
          env:
            - {name: SWEEP_RESULTS, value: /results/__NAME__}
          volumeMounts:
            - {name: results, mountPath: /results}
      volumes:
        - {name: results, persistentVolumeClaim: {claimName: eddy-results}}
