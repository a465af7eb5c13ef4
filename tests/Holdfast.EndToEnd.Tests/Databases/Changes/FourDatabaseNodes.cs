namespace Holdfast.EndToEnd.Tests.Databases.Changes;

/// <summary>Four nodes, so that a database with two members can move to two others.</summary>
public sealed class FourDatabaseNodes() : DatabaseCluster(["a", "b", "c", "d"]);
