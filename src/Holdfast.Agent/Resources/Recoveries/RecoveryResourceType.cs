using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>A resource type that runs one of the recovery commands under the leash (ADR 70).</summary>
internal abstract class RecoveryResourceType : IResourceType
{
    private readonly RecoveryKey[] _keys;

    protected RecoveryResourceType(string name, RecoveryKind kind, params IEnumerable<RecoveryKey> keys)
    {
        (Name, Kind, _keys) = (name, kind, [.. keys, .. RecoveryKeys.Common]);
        Properties = [.. _keys.Select(key => key.Rule)];
    }

    public static IReadOnlyList<RecoveryResourceType> All { get; } =
    [new SnapshotMountType(), new InstantRestoreType(), new IscsiTargetType(), new SnapshotVmType()];

    public string Name { get; }

    public RecoveryKind Kind { get; }

    public IReadOnlyList<PropertyRule> Properties { get; }

    public int SinceFormat => 2;

    /// <summary>Gets the key that names the directory with the recovery's state.</summary>
    public virtual string StateKey => RecoveryKeys.State.Name;

    /// <summary>Returns the type of a resource; null if it is not a recovery.</summary>
    public static RecoveryResourceType? Of(ResourceSpec resource) =>
        All.FirstOrDefault(type => type.Name == resource.Type);

    public virtual IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        from key in _keys
        where key.SinceFormat is not null && key.IsSet(resource)
        select (key.Name, key.SinceFormat!.Value);

    /// <summary>The vault and the sealed passwords, whose secrets the command gets from the agent.</summary>
    public List<string> SecretsOf(ResourceSpec resource) =>
        [
            .. RecoveryKeys.Vault.ValuesOf(resource),
            .. _keys.SelectMany(key => key.ValuesOf(resource).Where(key.IsSealedPassword)),
        ];

    /// <summary>The name under which the recovery is listed.</summary>
    public static string NameOf(RoleSpec role, ResourceSpec resource) => $"{role.Name}.{resource.Name}";

    /// <summary>The directory that <c>holdfast recovery discard</c> takes.</summary>
    public static string StateOf(ResourceSpec resource) =>
        Of(resource) is { } type ? resource.Text(type.StateKey)?.TrimEnd('/') ?? "" : "";

    /// <summary>Sentences about what deleting a role leaves behind, each after a space.</summary>
    public static string DescribeKeptState(RoleSpec role) =>
        string.Concat(
            from resource in role.Resources
            where Of(resource) is not null
            let state = StateOf(resource)
            let place = RoleDisks.Find(role, resource, state) is { } disk ? $"mount {disk} and run" : "run on its node"
            select $" The data of {resource.Name} in {state} is kept, and so is the pin on any snapshot that it needs."
                + $" To discard both, {place} 'holdfast recovery discard {state}'."
        );

    /// <summary>The arguments of <c>holdfast</c>.</summary>
    public string[] ArgumentsOf(RoleSpec role, ResourceSpec resource) =>
        [
            .. CommandOf(role, resource),
            .. _keys.SelectMany(key => key.ArgumentsOf(resource)),
            $"--name={NameOf(role, resource)}",
        ];

    /// <summary>The directories on which the command mounts, with the key that names each.</summary>
    public virtual IEnumerable<(string Key, string Path)> MountPointsOf(ResourceSpec resource) => [];

    /// <summary>The paths that hold data which the next owner needs.</summary>
    public virtual IEnumerable<(string Key, string Path)> WrittenPathsOf(ResourceSpec resource) =>
        [(StateKey, StateOf(resource))];

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        List<(string Key, string Message)> problems =
        [
            .. _keys.SelectMany(key => key.Validate(resource), (key, message) => (key.Name, message)),
        ];
        if (problems.Count == 0)
        {
            problems.AddRange(ValidateVault(resource));
            problems.AddRange(ValidateKeys(role, resource));
            problems.AddRange(RecoveryPaths.Validate(role, resource, this));
        }

        return AsProblems(role, resource, problems);
    }

    public Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var missingFiles =
            from key in _keys
            where key.IsInputFile
            from file in key.ValuesOf(resource)
            where !key.IsSealedPassword(file) && RoleDisks.Find(role, resource, file) is null && !File.Exists(file)
            select (key.Name, $"there is no file {file} on node {context.Node}; put it there, or on the role's disk.");
        var problems = missingFiles
            .Concat(CheckNode(role, resource, context.Node))
            .Concat(IsNew() ? CheckNewState(role, resource, context.Node) : [])
            .Concat(context.Present is { } present ? CheckChange(role, resource, present) : []);
        if (MountPointsOf(resource).Any() && !File.Exists("/dev/fuse"))
            problems = problems.Append(("type", $"node {context.Node} has no /dev/fuse; run 'modprobe fuse' there."));
        return Task.FromResult<IReadOnlyList<SpecProblem>>(AsProblems(role, resource, problems));

        bool IsNew() => context.Present?.Resources.Any(old => StateOf(old) == StateOf(resource)) != true;
    }

    public IResource Create(ResourceContext context) => new RecoveryResource(context, this);

    protected static IEnumerable<(string Key, string Message)> RequireProgram(
        string program,
        string package,
        NodeName node
    ) =>
        CommandCheck.FindProgram(program) is null
            ? [("type", $"there is no program '{program}' on node {node}; install the Debian package {package}.")]
            : [];

    /// <summary>The command, its positional arguments, and the options that no single key stands for.</summary>
    protected abstract IEnumerable<string> CommandOf(RoleSpec role, ResourceSpec resource);

    protected virtual bool UsesVault(ResourceSpec resource) => true;

    /// <summary>Whether this node has state that an earlier start left in the directory.</summary>
    protected virtual bool HasState(string directory) => File.Exists(Path.Join(directory, "recovery.json"));

    /// <summary>Checks how keys combine. Each value is valid by itself.</summary>
    protected virtual IEnumerable<(string Key, string Message)> ValidateKeys(RoleSpec role, ResourceSpec resource) =>
        [];

    protected virtual IEnumerable<(string Key, string Message)> CheckNode(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node
    ) => [];

    /// <summary>Checks a state directory that the role has not used so far.</summary>
    protected virtual IEnumerable<(string Key, string Message)> CheckNewState(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node
    ) => [];

    internal static List<SpecProblem> AsProblems(
        RoleSpec role,
        ResourceSpec resource,
        IEnumerable<(string Key, string Message)> problems
    ) => [.. problems.Select(one => new SpecProblem(ResourceProperties.PathOf(role, resource, one.Key), one.Message))];

    private IEnumerable<(string Key, string Message)> ValidateVault(ResourceSpec resource)
    {
        foreach (var key in (RecoveryKey[])[RecoveryKeys.Vault, RecoveryKeys.PasswordFile])
        {
            if (UsesVault(resource) && !key.IsSet(resource))
                yield return (key.Name, $"is missing. {key.Help}");
        }

        // Neither message repeats the value, which may contain a password.
        if (resource.Text("vault") is not { } vault)
            yield break;
        if (VaultPlace.Split(vault).Login is not null)
            yield return ("vault", "must not contain credentials; save them with 'holdfast vault set'.");
        else if (VaultPlace.ProblemOf(vault) is { } problem)
            yield return ("vault", problem);
    }

    private IEnumerable<(string Key, string Message)> CheckChange(
        RoleSpec role,
        ResourceSpec resource,
        RoleSpec present
    )
    {
        var state = StateOf(resource);
        if (present.Resources.FirstOrDefault(old => old.Type == Name && StateOf(old) == state) is not { } before)
            yield break;

        var advice = $"set another {StateKey} directory as well. The old one is kept.";
        if (
            present.PossibleOwners is [var owner]
            && RoleDisks.Find(present, before, state) is null
            && role.PossibleOwners is [var next]
            && next != owner
        )
            yield return (StateKey, $"holds data on {owner} that would not move to {next}; to start afresh, {advice}");

        // The command would refuse the state or keep its old snapshot, but only after the running one was stopped.
        foreach (var key in _keys.Where(key => key.SelectsData && key.Differs(before, resource) && HasState(state)))
            yield return (key.Name, $"cannot change: the data in {state} belongs to the previous value; {advice}");
    }
}
