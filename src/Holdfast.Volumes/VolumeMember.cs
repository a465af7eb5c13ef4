namespace Holdfast.Volumes;

/// <summary>One run of one node, as the transport vouches for it. The incarnation is only compared.</summary>
public readonly record struct VolumeMember(string Node, string Incarnation);
