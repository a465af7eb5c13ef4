using System.Net.NetworkInformation;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Files;
using static Holdfast.Agent.Resources.Postgres.PostgresKeys;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Checks that this node can be a member of a database, before the declaration is accepted.</summary>
internal sealed class PostgresNodeCheck(RoleSpec role, ResourceSpec resource, NodeCheckContext context)
{
    private const int OldestMajor = 13;

    private static readonly string[] Programs = ["initdb", "pg_basebackup", "pg_rewind", "pg_controldata"];

    private readonly PostgresSettings _settings = PostgresSettings.Of(role, resource);

    // Null unless this node is a member already.
    private readonly PostgresSettings? _present =
        context.Present is { } present && present.PossibleOwners.Contains(context.Node)
            ? PostgresSettings.Find(present)
            : null;

    private string DataDirectory => _settings.DataOn(context.Node);

    private string Here => $"node {context.Node}";

    public async Task<IReadOnlyList<SpecProblem>> RunAsync(CancellationToken cancellationToken)
    {
        if (Account.Find(_settings.User) is not { } account)
            return
            [
                At(User, $"{Here} has no account '{_settings.User}'; {InstallHint(null)}, which creates postgres."),
            ];
        if (account.IsRoot)
            return [At(User, $"'{account.Name}' is root on {Here}, and PostgreSQL refuses to run as root.")];
        if (!Environment.IsPrivilegedProcess && account.Name != Environment.UserName)
            return [At(User, $"the agent on {Here} is not root and cannot run anything as '{account.Name}'.")];

        var dataMajor = await PostgresInstallation.DataMajorAsync(DataDirectory, account, cancellationToken);
        List<SpecProblem> problems = [.. CheckPorts(), .. _present is null ? CheckData(dataMajor) : []];
        var installation = await PostgresInstallation.FindAsync(_settings.Bin, dataMajor, account, cancellationToken);
        if (WhyUnusable(installation, dataMajor) is { } reason)
            problems.Add(At(Bin, reason));
        else if (await installation!.WhyRejectsAsync(_settings.Parameters, cancellationToken) is { } complaint)
            problems.Add(At(Parameters, $"PostgreSQL {installation.Major} reports: {complaint}"));
        else
            problems.AddRange(await CheckStartValuesAsync(installation, cancellationToken));
        return problems;
    }

    // PostgreSQL accepts any text for these until it starts.
    // Unchanged values are skipped, so that a removed package does not block an urgent change of another key.
    private async Task<List<SpecProblem>> CheckStartValuesAsync(
        PostgresInstallation installation,
        CancellationToken cancellationToken
    )
    {
        List<SpecProblem> problems = [];
        foreach (var (name, value) in _settings.Parameters.Except(_present?.Parameters.ToArray() ?? []))
        {
            if (name == "ssl_ciphers" && await installation.RejectsCiphersAsync(value, cancellationToken))
                problems.Add(At(Parameters, $"{name} selects no cipher on {Here}; check it with 'openssl ciphers'."));
            if (_settings.Parameters.ContainsKey("dynamic_library_path"))
                continue;
            foreach (var path in await installation.MissingLibrariesAsync(name, value, cancellationToken))
                problems.Add(
                    At(Parameters, $"{name} names {path}, which {Here} lacks; install it or correct the name.")
                );
        }

        return problems;
    }

    private SpecProblem At(string key, string message) => new(ResourceProperties.PathOf(role, resource, key), message);

    private string? WhyUnusable(PostgresInstallation? installation, int? dataMajor)
    {
        if (installation is null)
        {
            var where = _settings.Bin is { } bin ? $" in {bin}" : "";
            return $"{Here} has no PostgreSQL server{where} that {_settings.User} can run; {InstallHint(dataMajor)}.";
        }

        var (directory, major) = (installation.Bin, installation.Major);
        if (major < OldestMajor)
            return $"{directory} is PostgreSQL {major}; version {OldestMajor} or later is required.";
        if (dataMajor is not null && dataMajor != major)
            return $"{directory} is PostgreSQL {major}, but the data in {DataDirectory} needs version {dataMajor}.";
        return Programs.FirstOrDefault(program => !File.Exists($"{directory}/{program}")) is { } missing
            ? $"{directory} has no {missing}; {InstallHint(major)}."
            : null;
    }

    private static string InstallHint(int? major) =>
        major is null
            ? "install the package postgresql (Debian, Ubuntu) or postgresql-server (RHEL, SUSE)"
            : $"install the package postgresql-{major} (Debian, Ubuntu) or postgresql{major}-server (RHEL, SUSE)";

    private IEnumerable<SpecProblem> CheckPorts()
    {
        var used = IPGlobalProperties
            .GetIPGlobalProperties()
            .GetActiveTcpListeners()
            .Select(place => place.Port)
            .ToHashSet();
        if (_settings.Port != _present?.Port && used.Contains(_settings.Port))
        {
            var next =
                _settings.Adopt?.Node == context.Node
                    ? "stop the database before it is adopted"
                    : "stop that server (Debian's package starts one) or choose another port";
            yield return At(Port, $"port {_settings.Port} is in use on {Here}; {next}.");
        }

        if (_settings.HealthPort is { } port && port != _present?.HealthPort && used.Contains(port))
            yield return At(HealthPort, $"port {port} is in use on {Here}; choose another.");
    }

    // Only names are read here. The member checks the marker itself before it changes anything.
    private IEnumerable<SpecProblem> CheckData(int? dataMajor)
    {
        if (File.Exists($"{DataDirectory}/{MemberFiles.Marker}"))
        {
            const string Next = "move it away, choose another directory, or remove 'restore' to reuse it";
            return context.Present is null && _settings.Replication.IsRestored
                ?
                [
                    At(
                        Data,
                        $"{DataDirectory} on {Here} holds an earlier database, which a restore never overwrites; {Next}."
                    ),
                ]
                : [];
        }

        if (_settings.Adopt is { } adopt && adopt.Node == context.Node)
            return CheckAdopted(adopt, dataMajor);
        if (File.Exists(DataDirectory))
            return [At(Data, $"{DataDirectory} is a file on {Here}; choose a directory.")];
        if (!Directory.Exists(DataDirectory))
            return [];

        try
        {
            if (!Directory.EnumerateFileSystemEntries(DataDirectory).Any())
                return [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [At(Data, $"{DataDirectory} cannot be listed on {Here}: {exception.Message}")];
        }

        var next = dataMajor is null
            ? "choose another directory, such as a new one below it"
            : "adopt that database or choose another directory";
        return [At(Data, $"{DataDirectory} on {Here} is not empty, and Holdfast never overwrites it; {next}.")];
    }

    private IEnumerable<SpecProblem> CheckAdopted(PostgresAdoption adopt, int? dataMajor)
    {
        if (dataMajor is null)
        {
            yield return At(AdoptData, $"{adopt.Data} on {Here} holds no database that {_settings.User} can read.");
            yield break;
        }

        var configuration = adopt.ConfigDirectory ?? adopt.Data;
        if (!File.Exists($"{configuration}/postgresql.conf"))
            yield return At(
                AdoptConfig,
                $"{configuration} on {Here} has no postgresql.conf; name the directory that has."
            );
        if (File.Exists($"{adopt.Data}/postmaster.pid"))
            yield return At(
                Adopt,
                $"the database in {adopt.Data} on {Here} is running or crashed; stop it cleanly first."
            );
    }
}
