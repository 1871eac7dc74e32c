# As unlike our own manifest as a chart's: other IDs, names and labels, a sidecar that comes first, one claim
# behind a symbolic link, Kubernetes' default strategies, and neither conf nor the AdminServer.
apiVersion: v1
kind: Service
metadata: { name: peers }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: coordination }
  ports: [{ port: 2181 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: keeper }
spec:
  serviceName: peers
  replicas: 3
  selector: { matchLabels: { app: coordination } }
  template:
    metadata: { labels: { app: coordination } }
    spec:
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 5
      containers:
        - { name: exporter, image: 'IMAGE', command: [sleep, infinity] }
        - name: server
          image: IMAGE
          command:
            - bash
            - -ec
            - |
              mkdir -p /store/data
              echo $((30 - 10 * ${HOSTNAME##*-})) >/store/data/myid
              printf 'networkaddress.cache.%s=1\n' ttl negative.ttl >/tmp/dns
              cat >/tmp/keeper.properties <<END
              dataDir = /proc/self/root/store/data
              dataLogDir=LOG_FOLDER
              clientPort=2181
              initLimit=10
              syncLimit=5
              admin.enableServer=false
              quorumListenOnAllIPs=true
              server.30=keeper-0.peers:2888:3888
              server.20=keeper-1.peers:2888:3888
              server.10=keeper-2.peers:2888:3888
              END
              exec java -Xmx128m -Djava.security.properties=/tmp/dns -cp '/zookeeper/lib/*' \
                org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/keeper.properties
          readinessProbe: { tcpSocket: { port: 2181 }, periodSeconds: 2 }
          volumeMounts:
            - { name: store, mountPath: /store }
            - { name: scratch, mountPath: /store/scratch }
      volumes: [{ name: scratch, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: store }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
