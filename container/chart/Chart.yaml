apiVersion: v2
name: aeron-cluster
description: An Aeron cluster whose members follow the number of replicas
type: application
version: 0.5.0
kubeVersion: '>=1.28.0-0'
