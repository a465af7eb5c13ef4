namespace Holdfast.Management.Coverage;

internal static class ItemKinds
{
    public const string Cluster = "cluster";
    public const string Machine = "machine";
    public const string Disk = "disk";
    public const string Volume = "volume";
    public const string Database = "database";
    public const string VirtualMachine = "vm";
    public const string SyncEndpoint = "sync-endpoint";
    public const string Directory = "directory";
    public const string Image = "image";
}
