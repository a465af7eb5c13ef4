kind: Channel
name: ops
webhook:
  url: { file: ops.url }
