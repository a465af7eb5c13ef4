namespace Holdfast.Demo.Faults;

/// <summary>The kinds of cluster that faults are made on; faults of one kind share a cluster. On a shared database every kind has two members.</summary>
internal enum ClusterShape
{
    /// <summary>Three members.</summary>
    ThreeMembers,

    /// <summary>Two members and a witness.</summary>
    TwoMembersAndWitness,

    /// <summary>Five members, of which three vote.</summary>
    FiveMembers,

    /// <summary>Three members whose wall clocks can be set each by itself.</summary>
    OwnWallClocks,

    /// <summary>Two members on a database whose commits wait for a standby, which may be promoted in its place.</summary>
    DatabaseWithStandby,

    /// <summary>Three members with default settings: the default profile, and default fencing for the disk.</summary>
    Defaults,

    /// <summary>The same with a second network, which carries the services and each node's second address.</summary>
    TwoNetworks,
}
