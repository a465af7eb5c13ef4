using System.Globalization;

namespace Holdfast.Linux.Qemu;

/// <summary>Chooses the best processor model that several hosts have in common. Pure.</summary>
public static class CpuModels
{
    /// <summary>The model that every host has, at level x86-64-v2.</summary>
    public const string Baseline = "Westmere";

    // Best first. Each is at least x86-64-v3, and no host has the newer models of both makers.
    private static readonly string[] Families =
    [
        "EPYC-Turin",
        "EPYC-Genoa",
        "EPYC-Milan",
        "EPYC-Rome",
        "EPYC",
        "GraniteRapids",
        "SapphireRapids",
        "Icelake-Server",
        "Cascadelake-Server",
        "Skylake-Server",
        "Skylake-Client",
        "Broadwell",
        "Haswell",
    ];

    private static readonly string[] Level3 = ["abm", "avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "movbe", "xsave"];

    // qemu's manual advises these against Spectre and its kin, and older models lack them.
    private static readonly string[] Mitigations = ["pcid", "spec-ctrl", "ssbd", "md-clear", "ibpb", "amd-ssbd"];

    /// <summary>Returns a value for <c>-cpu</c>. A version in its name keeps it the same in every qemu.</summary>
    public static string BestOf(IReadOnlyList<HostProcessor> hosts)
    {
        var best = (
            from family in Families.Index()
            from model in hosts[0].Models
            let parts = model.Split("-v")
            where parts.Length == 2 && parts[0] == family.Item && hosts.All(host => host.Models.Contains(model))
            orderby family.Index, int.TryParse(parts[1], CultureInfo.InvariantCulture, out var version) ? -version : 0
            select model
        ).FirstOrDefault();

        // An emulator, or hosts of both makers, have no named model of that level, but may have its features.
        var flags = (best is null && Level3.All(IsCommon) ? Level3 : []).Concat(Mitigations.Where(IsCommon));
        return string.Join(",+", flags.Prepend(best ?? Baseline));

        bool IsCommon(string flag) => hosts.All(host => host.Flags.Contains(flag));
    }
}
