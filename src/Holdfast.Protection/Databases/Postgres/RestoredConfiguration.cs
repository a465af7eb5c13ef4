using System.Globalization;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The self-contained configuration of a restored data directory.</summary>
internal sealed class RestoredConfiguration
{
    private const string Main = "postgresql.conf";
    private const string Auto = "postgresql.auto.conf";
    private const string Hba = "pg_hba.conf";

    public static readonly string[] Names = [Main, Hba, "pg_ident.conf"];

    private readonly Dictionary<string, string> _files = [];
    private readonly Dictionary<string, string> _overrides = [];
    private readonly List<string> _warnings;

    private RestoredConfiguration(List<string> warnings) => _warnings = warnings;

    /// <summary>Whether the restore writes this file of the data directory itself.</summary>
    public static bool Replaces(string name) => name == Auto || Names.Contains(name);

    /// <summary>Reads the configuration of a base backup, with its includes merged.</summary>
    public static async Task<RestoredConfiguration> ReadAsync(
        IBlobSource vault,
        DatabaseSnapshot backup,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        var files = new StoredFiles(vault);
        var paths = backup.Facts.AllDetails(ConfigBackup.Fact).ToList();
        var prefix = paths.Count == 0 ? "" : ConfigBackup.Folder;
        var includes = new ConfigIncludes(path => ReadFileAsync(prefix + path), path => ListAsync(prefix + path));
        var configuration = new RestoredConfiguration(warnings);
        foreach (var (index, name) in Names.Index())
        {
            // Older backups have only the three main files: at the top if they were outside the data directory.
            var path = paths.ElementAtOrDefault(index) ?? (await ReadFileAsync(name) is null ? "/data/" : "/") + name;
            configuration._files[name] = await includes.MergeAsync(path, hasNameLists: name != Main)
                ?? (name == Hba ? "local all all peer\n" : "");
        }

        configuration._files[Auto] = RecoverySettings.WithoutRecovery(
            ByteText.Decode(await ReadFileAsync("data/" + Auto) ?? [])
        );
        warnings.AddRange(
            includes.Missing.Select(path =>
                $"The configuration in '{path}' is not in the backup. The server starts without it."
            )
        );
        return configuration;

        Task<Node?> FindAsync(string path) => files.FindAsync(backup.Snapshot.Tree, path.Trim('/'), cancellationToken);

        async Task<byte[]?> ReadFileAsync(string path) =>
            await FindAsync(path) is { Type: NodeType.File } file
                ? await files.ReadAsync(file, cancellationToken)
                : null;

        async Task<string[]?> ListAsync(string path) =>
            await FindAsync(path) is { Subtree: { } tree }
                ? [.. (await Tree.LoadAsync(vault, tree, cancellationToken)).Nodes.Select(node => node.Name)]
                : null;
    }

    /// <summary>Keeps a copy away from the source's archive, publishers, standbys and server log.</summary>
    public void IsolateCopy()
    {
        _overrides["archive_mode"] = "off";
        // A subscription of the copy would consume changes that the source then never receives.
        _overrides["max_logical_replication_workers"] = "0";
        if (Get("synchronous_standby_names") is { Length: > 0 })
            _overrides["synchronous_standby_names"] = "";
        if (Get("log_directory") is not null)
            _overrides["log_directory"] = "log";
    }

    /// <summary>Warns of settings that a replacement inherits and that need attention.</summary>
    public void CheckReplacement()
    {
        if (Get("synchronous_standby_names") is { Length: > 0 })
            _warnings.Add("synchronous_standby_names is set: commits wait until a standby is connected.");
        if (Get("log_directory") is ['/', ..] directory && !Directory.Exists(directory))
        {
            _overrides["log_directory"] = "log";
            _warnings.Add($"log_directory '{directory}' does not exist. The server logs into its data directory.");
        }
    }

    /// <summary>Recovery stops if one of these limits is lower than on the server that wrote the WAL.</summary>
    public void RaiseLimits(IReadOnlyList<int> needed)
    {
        foreach (var (limit, value) in RecoveryLimits.All.Zip(needed))
        {
            if (
                value > (int.TryParse(Get(limit.Name), CultureInfo.InvariantCulture, out var set) ? set : limit.Default)
            )
                _overrides[limit.Name] = value.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Turns TLS off if a file that it needs is not on this machine: the server would not start.</summary>
    /// <param name="folder">The restored data directory.</param>
    /// <param name="links">The targets of the symlinks that were not restored, by snapshot path.</param>
    /// <param name="output">Where its files are now.</param>
    public void CheckCertificates(string folder, IReadOnlyDictionary<string, string> links, string output)
    {
        if (Get("ssl")?.ToLowerInvariant() is not ("on" or "true" or "yes" or "1"))
            return;
        (string, string)[] settings =
        [
            ("ssl_cert_file", "server.crt"),
            ("ssl_key_file", "server.key"),
            ("ssl_ca_file", ""),
            ("ssl_crl_file", ""),
        ];
        foreach (var (name, standard) in settings)
        {
            var file = Get(name) ?? standard;
            if (links.TryGetValue("/data/" + file, out var target))
                _overrides[name] = file = target;
            var inside = file.StartsWith(folder + "/", StringComparison.Ordinal) ? file[(folder.Length + 1)..] : file;
            if (file.Length == 0 || File.Exists(Path.Combine(output, inside)))
                continue;
            _overrides["ssl"] = "off";
            _warnings.Add($"TLS is turned off in {Auto} because {name} '{file}' does not exist on this machine.");
        }
    }

    public void Write(string folder, IReadOnlyDictionary<string, string> recovery, FileOwner owner)
    {
        foreach (var (name, content) in _files)
        {
            var text = name is Main or Auto ? string.Join('\n', content.Split('\n').Select(Disable)) : content;
            // This file is read last, so it also wins over a configuration kept in /etc.
            if (name == Auto)
                text += RecoverySettings.Format([.. _overrides, .. recovery]);
            RestoreFiles.Write(Path.Combine(folder, name), text, owner);
        }
    }

    private static string Disable(string line) =>
        ConfigLine.Parse(line)?.Name is { } name
        && (
            name
                is "data_directory"
                    or "config_file"
                    or "hba_file"
                    or "ident_file"
                    or "external_pid_file"
                    or "stats_temp_directory"
                    or "recovery_min_apply_delay"
                    or "recovery_end_command"
                    or "archive_cleanup_command"
            || name.StartsWith("recovery_target", StringComparison.Ordinal)
        )
            ? "# Disabled by Holdfast: " + line
            : line;

    public string? Get(string name) =>
        (_files[Main] + _files[Auto])
            .Split('\n')
            .Select(ConfigLine.Parse)
            .LastOrDefault(line => line?.Name == name)
            ?.Value;
}
