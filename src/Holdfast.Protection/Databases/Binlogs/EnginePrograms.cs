namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The names of the programs that MariaDB and MySQL both have.</summary>
internal sealed record EnginePrograms(string Server, string Client, string Dump, string Check);
