apiVersion: v2
name: strongroom
description: A CloudHSM and a KMS that you run yourself
version: 0.12.0
kubeVersion: ">=1.27.0-0"
