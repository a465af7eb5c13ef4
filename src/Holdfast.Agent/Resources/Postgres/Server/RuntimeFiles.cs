using System.Runtime.InteropServices;
using Holdfast.Cluster.Naming;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;
using static System.IO.UnixFileMode;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// A server's managed configuration, secrets and socket, in <c>/run/holdfast-postgresql/ROLE</c>. There no clone or
/// rewind copies them, and a full data disk cannot block a change. Only the agent may create files in the directory.
/// </summary>
internal sealed class RuntimeFiles(PostgresServerOptions options)
{
    public const string Settings = "postgresql.conf";
    public const string Hba = "pg_hba.conf";
    public const string Ident = "pg_ident.conf";
    public const string Certificate = "server.crt";
    public const string Key = "server.key";
    public const string Authority = "ca.crt";
    public const string Passwords = "pgpass";

    private const int MaxRoleLength = 40; // A socket's path has at most 107 bytes.
    private const UnixFileMode Searchable =
        UserRead | UserWrite | UserExecute | GroupRead | GroupExecute | OtherRead | OtherExecute;

    private readonly string _directory = DirectoryOf(options.RunDirectory, options.Role);

    public string SocketDirectory => PathOf("socket");

    private Account Owner =>
        field ??= Account.Find(options.User)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "database.user-missing",
                $"The account '{options.User}' does not exist on {options.Node}.",
                "Install PostgreSQL there, or set 'user'."
            );

    // The agent's own directory is closed to other accounts.
    public static string DirectoryOf(string runDirectory, RoleName role) =>
        Path.Combine(
            Path.TrimEndingDirectorySeparator(runDirectory)
                + (Environment.IsPrivilegedProcess ? "-postgresql" : "/postgresql"),
            MemberNames.Shorten(role.ToString(), MaxRoleLength)
        );

    public string PathOf(string name) => Path.Combine(_directory, name);

    /// <summary>Creates the directory, which the database's account can search, and returns it.</summary>
    public string EnsureDirectory()
    {
        foreach (var directory in new[] { Path.GetDirectoryName(_directory)!, _directory })
            Directory.CreateDirectory(directory).UnixFileMode = Searchable;
        return _directory;
    }

    /// <summary>Creates the directories and what a connection to another member needs.</summary>
    public void Prepare()
    {
        EnsureDirectory();
        Directory.CreateDirectory(SocketDirectory).UnixFileMode = Searchable;
        GiveToOwner(SocketDirectory);
        var credentials = options.Credentials;
        Write(Authority, credentials.AuthorityPem);
        Write(
            Passwords,
            Entry(credentials.ReplicationUser, credentials.ReplicationPassword)
                + Entry(credentials.Administrator, credentials.AdministratorPassword)
        );

        static string Entry(string user, string password) =>
            $"*:*:*:{user}:{password.Replace(@"\", @"\\").Replace(":", @"\:")}\n";
    }

    public void RemoveSecrets()
    {
        foreach (var path in new[] { PathOf(Key), PathOf(Passwords) }.Where(File.Exists))
            File.Delete(path);
    }

    /// <summary>Replaces a file atomically, unless it has this content.</summary>
    public void Write(string name, string content)
    {
        var bytes = RawText.Encode(content);
        if (File.Exists(PathOf(name)) && File.ReadAllBytes(PathOf(name)).AsSpan().SequenceEqual(bytes))
            return;
        var next = PathOf(name + ".new");
        var create = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UserRead | UserWrite,
        };
        using (var file = new FileStream(next, create))
            file.Write(bytes);
        GiveToOwner(next);
        File.Move(next, PathOf(name), overwrite: true);
    }

    private void GiveToOwner(string path)
    {
        if (Environment.IsPrivilegedProcess && LibC.chown(path, Owner.UserId, Owner.Groups[0]) != 0)
            throw new IOException($"Cannot change the owner of '{path}': {Marshal.GetLastPInvokeErrorMessage()}");
    }
}
