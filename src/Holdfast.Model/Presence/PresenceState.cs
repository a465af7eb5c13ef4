namespace Holdfast.Model.Presence;

public enum PresenceState
{
    Present,

    /// <summary>It is gone, although its rules keep it. A copy job may bring it back.</summary>
    Missing,

    /// <summary>It was missing, and is present again.</summary>
    Returned,

    /// <summary>It is gone for the second time, which may be intended, so it is not copied back.</summary>
    MissingAgain,

    /// <summary>An administrator removed it, or accepted its loss. It is neither reported nor copied back.</summary>
    Accepted,
}
