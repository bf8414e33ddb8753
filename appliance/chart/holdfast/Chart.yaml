apiVersion: v2
name: holdfast
description: Secure messaging for places with no internet
type: application
version: 0.6.0
appVersion: "0.6.0"
kubeVersion: ">=1.25.0-0"
