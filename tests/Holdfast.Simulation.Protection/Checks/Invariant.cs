namespace Holdfast.Simulation.Protection.Checks;

/// <summary>The invariants of <c>src/Holdfast.Model/README.md</c>, by their numbers.</summary>
internal enum Invariant
{
    /// <summary>The product or the simulation threw an exception.</summary>
    NoError = 0,
    ProtectedRestores = 1,
    KeptStays = 2,
    LastSoundStays = 3,
    PreviewCounts = 4,
    ManagedOrListed = 5,
    JobsMatchPolicies = 6,
    ResolvedIsGood = 7,
    LossIsReported = 8,
    RecoveryReachesPoint = 9,
}
