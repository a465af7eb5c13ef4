using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>What a member remembers across reboots, in the node's state directory.</summary>
internal sealed class SavedState(PostgresServerOptions options)
{
    public const string AcceptedParameters = "parameters.accepted.json";
    public const string StartedParameters = "parameters.started.json";
    public const string ValidRules = "clients.valid";
    public const string PrimarySlots = "slots.primary";

    private const string Mount = "mount";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _directory = Path.Combine(
        options.StateDirectory,
        "postgresql",
        $"{options.Role}-{MemberNames.Digest(options.Cluster + options.DataDirectory)}"
    );

    private readonly Dictionary<string, string> _unsaved = [];

    /// <summary>Gets why something is remembered only until the agent restarts.</summary>
    public string? Problem { get; private set; }

    public string? Read(string name) =>
        _unsaved.GetValueOrDefault(name)
        ?? (File.Exists(PathOf(name)) ? RawText.Decode(File.ReadAllBytes(PathOf(name))) : null);

    /// <summary>Saves a text. A full disk must not block a failover, so a failure becomes the <see cref="Problem"/>.</summary>
    public void Write(string name, string content)
    {
        if (Read(name) == content)
            return;
        _unsaved[name] = content;
        Flush();
    }

    /// <summary>Retries what could not be saved.</summary>
    public void Flush()
    {
        try
        {
            foreach (var (name, content) in _unsaved.ToArray())
            {
                Directory.CreateDirectory(_directory, Private | UnixFileMode.UserExecute);
                DurableFile.Write(PathOf(name), RawText.Encode(content), Private);
                _unsaved.Remove(name);
            }

            Problem = null;
        }
        catch (IOException failure)
        {
            Problem = $"The last valid configuration could not be saved in '{_directory}': {failure.Message}";
        }
    }

    /// <summary>Records the data's file system, or forgets an earlier database's settings if the directory is empty.</summary>
    public void Observe(DataDirectoryState state)
    {
        if (state is DataDirectoryState.Ready)
            Write(Mount, MountTable.Containing(options.DataDirectory)?.Target ?? "/");
        if (state is not DataDirectoryState.Empty || !Directory.Exists(_directory))
            return;
        foreach (var name in (string[])[AcceptedParameters, StartedParameters, ValidRules])
            File.Delete(PathOf(name));
    }

    /// <summary>The refusal to use a directory whose file system is not mounted; null if it is.</summary>
    public HoldfastException? FindMissingMount() =>
        Read(Mount) is { } target and not "/" && MountTable.At(target) is null
            ? new(
                ErrorKind.Conflict,
                "database.data-not-mounted",
                $"The data directory '{options.DataDirectory}' on {options.Node} was on the file system at '{target}', "
                    + "which is not mounted.",
                $"Mount it. To use the parent file system instead, delete '{PathOf(Mount)}'."
            )
            : null;

    private string PathOf(string name) => Path.Combine(_directory, name);
}
