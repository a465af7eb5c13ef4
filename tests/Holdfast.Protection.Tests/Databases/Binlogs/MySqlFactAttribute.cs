namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>A test that needs the MySQL which the area installs from conda-forge.</summary>
public sealed class MySqlFactAttribute : FactAttribute
{
    public const string Programs = "/usr/local/lib/holdfast-tests/mysql/bin";

    public MySqlFactAttribute() => Skip = File.Exists($"{Programs}/mysqld") ? null : $"MySQL is not in {Programs}.";
}
