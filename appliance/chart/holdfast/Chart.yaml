apiVersion: v2
name: holdfast
description: Secure messaging for places with no internet
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.25.0-0"
