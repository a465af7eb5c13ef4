using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using static Holdfast.Agent.Resources.Postgres.PostgresKeys;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary><c>postgresql</c>: a server on every possible owner of the role. The role's owner is the primary.</summary>
internal sealed class PostgresResourceType : IResourceType
{
    public string Name => PostgresKeys.Type;

    public int SinceFormat => 2;

    public bool RestartsItself => true;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        Rule(Port, "The TCP port on every member. The default is 5432. It cannot change later."),
        Rule(
            Data,
            $"The data directory on every member. The default is {MemberDirectories.DefaultRoot}/ROLE. "
                + "It cannot change later."
        ),
        Rule(User, "The account that runs the server. The default is postgres. It cannot change later."),
        Rule(
            Bin,
            "The directory of PostgreSQL's programs. The default is the data's version, or else the newest installed."
        ),
        Rule(PostgresKeys.Replication, "Either synchronous (the default) or asynchronous."),
        Rule(
            OnStandbyLoss,
            "What synchronous commits do when no standby is left: block (the default) or continue. Required with two members."
        ),
        Rule(SynchronousStandbys, "How many standbys confirm each commit while available. The default is 1."),
        Rule(
            MaxLag,
            "The most lag that a standby may have for a switchover or an asynchronous failover. The default is 16MiB."
        ),
        Rule(MaxSlotWal, "The most WAL kept for an absent standby, at least 64MiB. The default is 4GiB."),
        Rule(
            DivergedWalRetention,
            "How long each member keeps diverged WAL before it deletes it: at least 1h, or forever (the default)."
        ),
        Rule(
            WriteTimeout,
            "How long the primary may complete no write before it counts as stalled: 5s to 1h. The default is 30s."
        ),
        Rule(
            NeverPromote,
            "Members that only a forced promotion makes the primary. They are never synchronous.",
            PropertyShape.List
        ),
        Rule(
            NeverSynchronous,
            "Members that commits never wait for, such as those at a remote site.",
            PropertyShape.List
        ),
        Rule(
            ApplyDelay,
            "For each delayed standby, how long it waits before it applies a commit: 1s to 7d. It counts as never-promote.",
            PropertyShape.Map
        ),
        Rule(HealthPort, "A TCP port on every member for load balancers' HTTP checks. The default is none."),
        Rule(Adopt, "The member whose existing database becomes the first primary."),
        Rule(AdoptData, "The data directory of that database, which stays in place. The default is 'data'."),
        Rule(AdoptConfig, "The directory of its postgresql.conf, if that is not its data directory."),
        Rule(Restore, "The backup that the first primary is restored from.", PropertyShape.Map),
        Rule(CloneFrom, "Where a standby is cloned from: primary (the default) or vault."),
        Rule(
            Parameters,
            "Server parameters for all members. A change that needs a restart restarts one member at a time.",
            PropertyShape.Map
        ),
        Rule(
            PgHba,
            $"Lines of pg_hba.conf. An adopted database's own follow; for others the default is '{PostgresSettings.DefaultPgHba}'.",
            PropertyShape.Phrases
        ),
    ];

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        ((string[])[WriteTimeout, NeverPromote, NeverSynchronous, ApplyDelay])
            .Where(resource.Properties.ContainsKey)
            .Select(key => (key, Cluster.Replication.ReplicationSpec.OperationsFormat));

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource) =>
        new PostgresValidator(role, resource).Validate();

    public Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    ) => new PostgresNodeCheck(role, resource, context).RunAsync(cancellationToken);

    public IResource Create(ResourceContext context) => context.Databases!.CreateResource(context);

    // Members apply every change themselves.
    private static PropertyRule Rule(string name, string help, PropertyShape shape = PropertyShape.Text) =>
        new(name, shape, Required: false, help, InPlace: true);
}
