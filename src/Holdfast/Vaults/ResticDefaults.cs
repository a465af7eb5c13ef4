using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Compression;

namespace Holdfast.Cli.Vaults;

/// <summary>restic's variables that are the defaults of options, such as <c>RESTIC_HOST</c>.</summary>
/// <remarks>
/// They apply only if the vault is also named in restic's way. A command with <c>--vault</c> or <c>HOLDFAST_VAULT</c>,
/// including every one that the agent starts, does the same whether or not the machine is set up for restic.
/// </remarks>
internal static class ResticDefaults
{
    public const string HostVariable = "RESTIC_HOST";

    public static string? Host(Invocation run) => Get(run, HostVariable);

    public static string? CacheDirectory(Invocation run) => Get(run, "RESTIC_CACHE_DIR");

    public static CompressionMode? Compression(Invocation run) =>
        Get(run, "RESTIC_COMPRESSION") switch
        {
            null => null,
            "auto" => CompressionMode.Auto,
            "off" => CompressionMode.Off,
            "max" => CompressionMode.Max,
            var other => Ignore<CompressionMode>(run, $"RESTIC_COMPRESSION={other}", "auto, off or max"),
        };

    public static int? ReadConcurrency(Invocation run) =>
        Get(run, "RESTIC_READ_CONCURRENCY") switch
        {
            null or "0" => null,
            var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) => count,
            var other => Ignore<int>(run, $"RESTIC_READ_CONCURRENCY={other}", "a number"),
        };

    private static string? Get(Invocation run, string name) =>
        run.Variable(name) is { } value && Apply(run) ? value : null;

    private static bool Apply(Invocation run) =>
        run.Typed("--vault") is { } typed
            ? typed.IdentifierToken?.Value != "--vault"
            : run.Typed("--repository-file") is not null || run.Variable(VaultVariables.Main.Vault) is null;

    // restic also continues, and a typing error here must not cost a night's backup.
    private static T? Ignore<T>(Invocation run, string setting, string expected)
        where T : struct
    {
        run.Report.Warn($"{setting} is ignored, because it is not {expected}.");
        return null;
    }
}
