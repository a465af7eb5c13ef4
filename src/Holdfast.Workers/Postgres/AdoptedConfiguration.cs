using System.Globalization;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Postgres;

/// <summary>An adopted database's configuration as self-contained files in its data directory, so that clones get it.</summary>
internal sealed class AdoptedConfiguration(string data, string source, Dictionary<string, string> files)
{
    private const string Main = "postgresql.conf";
    private const string Altered = "postgresql.auto.conf";
    private const string SavedSuffix = ".before-holdfast";
    private const int LeastSlots = 10;

    // Holdfast sets these, or they name files that exist on one machine only.
    private static readonly string[] Replaced =
    [
        "archive_command",
        "archive_library",
        "archive_mode",
        "data_directory",
        "external_pid_file",
        "hba_file",
        "ident_file",
        "listen_addresses",
        "max_slot_wal_keep_size",
        "port",
        "primary_conninfo",
        "primary_slot_name",
        "promote_trigger_file",
        "restore_command",
        "archive_cleanup_command",
        "ssl",
        "ssl_cert_file",
        "ssl_key_file",
        "stats_temp_directory",
        "synchronous_commit",
        "synchronous_standby_names",
        "unix_socket_directories",
    ];

    /// <summary>Gets the text of <c>pg_hba.conf</c>.</summary>
    public string Rules => files["pg_hba.conf"];

    /// <summary>The value of a setting; null if no file sets it.</summary>
    public string? ValueOf(string name) =>
        $"{files[Main]}\n{files[Altered]}"
            .Split('\n')
            .Select(ConfigLine.Parse)
            .LastOrDefault(line => line?.Name == name)
            ?.Value;

    /// <summary>Reads the files and what they include. It changes nothing.</summary>
    public static async Task<AdoptedConfiguration> ReadAsync(
        string data,
        string? configDirectory,
        CancellationToken cancellationToken
    )
    {
        var source = configDirectory ?? data;
        var includes = new ConfigIncludes(
            async path => File.Exists(path) ? await File.ReadAllBytesAsync(path, cancellationToken) : null,
            path =>
                Task.FromResult(
                    Directory.Exists(path)
                        ? Directory.GetFiles(path).Select(file => Path.GetFileName(file)).ToArray()
                        : null
                )
        );
        var main = await includes.MergeAsync(Path.Combine(source, Main), hasNameLists: false) ?? "";
        var settings = main.Split('\n').Select(ConfigLine.Parse).OfType<ConfigLine>().ToList();
        string PathOf(string setting, string otherwise) =>
            Path.GetFullPath(settings.LastOrDefault(line => line.Name == setting)?.Value ?? otherwise, source);

        var files = new Dictionary<string, string>
        {
            ["pg_hba.conf"] = await includes.MergeAsync(PathOf("hba_file", "pg_hba.conf"), hasNameLists: true) ?? "",
        };
        if (includes.Missing is [var missing, ..])
            throw Invalid($"The configuration file '{missing}' is missing.");
        if (
            configDirectory is not null
            && Path.TrimEndingDirectorySeparator(PathOf("data_directory", data)) is var named
            && named != data
        )
            throw Invalid($"The configuration in '{source}' is for the data directory '{named}', not '{data}'.");

        files["pg_ident.conf"] = await includes.MergeAsync(PathOf("ident_file", "pg_ident.conf"), hasNameLists: true)
            ?? "";
        files[Altered] = await includes.MergeAsync(Path.Combine(data, Altered), hasNameLists: false) ?? "";
        files[Main] = main; // Last, because it tells a repeated adoption where the others are.
        return new(data, source, files);
    }

    public void Write(List<string> notes)
    {
        var removed = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(data, name);
            if (File.Exists(path) && !File.Exists(path + SavedSuffix))
                DurableFile.Write(path + SavedSuffix, File.ReadAllBytes(path), MemberStorage.PrivateFile);
            var content = name is Main or Altered ? string.Join('\n', text.Split('\n').Select(Filter)) : text;
            DurableFile.Write(path, ByteText.Encode(content), MemberStorage.PrivateFile);
        }

        notes.Add(
            $"The configuration in '{source}' was merged into '{data}'. Replaced files were saved as *{SavedSuffix}."
        );
        if (removed.Count > 0)
            notes.Add($"These settings were commented out: {string.Join(", ", removed)}.");
        if (removed.Contains("archive_command") || removed.Contains("archive_library"))
            notes.Add("The database's own WAL archiving has stopped. Set up a backup for the role.");

        string Filter(string line)
        {
            if (ConfigLine.Parse(line) is not { } setting || !IsReplaced(setting))
                return line;
            removed.Add(setting.Name);
            return $"# Replaced by Holdfast: {line}";
        }
    }

    private static bool IsReplaced(ConfigLine setting) =>
        setting.Name switch
        {
            "wal_level" => setting.Value.Equals("minimal", StringComparison.OrdinalIgnoreCase),
            "max_wal_senders" or "max_replication_slots" => int.TryParse(
                setting.Value,
                CultureInfo.InvariantCulture,
                out var count
            )
                && count < LeastSlots,
            var name => Replaced.Contains(name) || name.StartsWith("recovery_target", StringComparison.Ordinal),
        };

    private static HoldfastException Invalid(string message) =>
        new(
            ErrorKind.Invalid,
            "database.adopt-configuration",
            message,
            "Set 'adopt-config' to the directory of this database's postgresql.conf."
        );
}
