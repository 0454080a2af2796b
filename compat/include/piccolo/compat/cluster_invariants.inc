// Deprecated members of `ClusterInvariants`. Included in its definition.

[[deprecated("use describe_unconnected")]] std::string tell_unconnected() const {
  return describe_unconnected();
}
