namespace Holdfast.Model.Points;

public enum PointType
{
    /// <summary>Files, an image, a machine or a manifest. It depends on no other snapshot.</summary>
    Snapshot,

    /// <summary>A database, restorable to the end of its backup without any log snapshot.</summary>
    BaseBackup,

    /// <summary>WAL or binary log. It has no owner, and stays while a base backup needs it.</summary>
    Log,
}
