namespace Holdfast.Contracts.Effects;

/// <summary>What an action can do. <see cref="Impact"/> derives the access level from it.</summary>
[Flags]
public enum Effect
{
    /// <summary>Authenticates the caller.</summary>
    SignsIn = 1 << 0,

    /// <summary>Reads status or configuration. Secrets in it are masked below administrator.</summary>
    Reads = 1 << 1,

    /// <summary>Changes only the caller's own session or account.</summary>
    ChangesOwnAccount = 1 << 2,

    /// <summary>Lists the names of files, or tests or previews something without changing it.</summary>
    Inspects = 1 << 3,

    /// <summary>Starts, stops, pauses or moves what an administrator has declared.</summary>
    Controls = 1 << 4,

    /// <summary>Changes configuration or access.</summary>
    Configures = 1 << 5,

    /// <summary>Discloses secrets or the content of files.</summary>
    Reveals = 1 << 6,

    /// <summary>Chooses code to run.</summary>
    Executes = 1 << 7,

    /// <summary>Writes where data can already be.</summary>
    Overwrites = 1 << 8,

    /// <summary>Deletes data, or something that protects data.</summary>
    Deletes = 1 << 9,
}
