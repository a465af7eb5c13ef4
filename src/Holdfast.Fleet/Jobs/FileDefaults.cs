using System.IO.Enumeration;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;

namespace Holdfast.Fleet.Jobs;

/// <summary>What a machine's system and settings add to a file backup.</summary>
internal sealed record FileDefaults(IReadOnlyList<string> Excludes, bool ExcludesCloudFiles, bool DisablesVss)
{
    // Spelled as Windows does, because the scripts of earlier releases match case. restic accepts either slash.
    private static readonly string[] WindowsExcludes =
    [
        "?:/Users/*/AppData/Local/Microsoft/WindowsApps",
        "?:/Users/*/AppData/Local/Temp",
        "?:/System Volume Information",
        "?:/pagefile.sys",
        "?:/swapfile.sys",
        "?:/hiberfil.sys",
    ];

    public string Lines =>
        new MessageWriter()
            .AddAll("exclude", Excludes)
            .Add("exclude-cloud-files", ExcludesCloudFiles ? "yes" : null)
            .Add("vss", DisablesVss ? "no" : null)
            .ToString();

    public static FileDefaults Of(FleetJob job, FleetMachineSettings settings, MachineClaims? claims)
    {
        if (job.Kind != "files" || claims is null)
            return new([], false, false);
        var isOn = settings.DefaultExcludes != false;
        var patterns = isOn && claims.Os == "windows" ? WindowsExcludes : [];
        return new(
            [.. patterns.Where(pattern => !job.Paths.Any(path => Covers(pattern, path)))],
            isOn && claims.CanExcludeCloudFiles,
            settings.Vss == false && claims.CanDisableVss
        );
    }

    /// <returns>Null if it adds nothing.</returns>
    public string? Describe()
    {
        var skipped = string.Join(", ", ExcludesCloudFiles ? Excludes.Prepend("online-only cloud files") : Excludes);
        var text =
            (skipped.Length > 0 ? $"Excluded by default: {skipped}. " : "")
            + (DisablesVss ? "VSS is off, so files are read live." : "");
        return text.Length > 0 ? text.TrimEnd() : null;
    }

    // A default never excludes a path that the policy names.
    private static bool Covers(string pattern, string path)
    {
        var (parts, names) = (pattern.Split('/'), path.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries));
        return names.Length >= parts.Length
            && parts.Zip(names).All(pair => FileSystemName.MatchesSimpleExpression(pair.First, pair.Second));
    }
}
