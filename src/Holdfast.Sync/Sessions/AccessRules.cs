namespace Holdfast.Sync.Sessions;

/// <summary>How a sync treats owners and its top folders. The numbers are stored.</summary>
public enum AccessRules : byte
{
    /// <summary>Owners go by number, and top folders stay as they are, as in a cluster during its upgrade.</summary>
    Unchecked = 0,
    Numbers = 1,
    Names = 2,
}
