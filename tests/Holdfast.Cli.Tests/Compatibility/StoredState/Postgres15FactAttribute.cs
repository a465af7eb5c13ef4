namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>A test that starts a server on the databases in an archive.</summary>
internal sealed class Postgres15FactAttribute : FactAttribute
{
    public Postgres15FactAttribute() => Skip = Problem;

    public static string? Problem =>
        Environment.IsPrivilegedProcess && File.Exists("/usr/lib/postgresql/15/bin/postgres")
            ? null
            : "Needs root and PostgreSQL 15, the version that wrote the archives.";
}
