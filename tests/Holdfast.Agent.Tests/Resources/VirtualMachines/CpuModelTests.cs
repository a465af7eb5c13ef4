using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class CpuModelTests
{
    private const string Level3 = "abm avx avx2 bmi1 bmi2 f16c fma movbe xsave";

    [Theory]
    [InlineData("Haswell-v2 Haswell-v4 Icelake-Server-v6", "Haswell-v4 Haswell-v2", "ssbd", "Haswell-v4,+ssbd")]
    [InlineData("EPYC-v4 EPYC-Rome-v2 EPYC-Rome", "EPYC-v4 EPYC-Rome-v2 EPYC-Rome", "", "EPYC-Rome-v2")]
    [InlineData("EPYC-v4", "Haswell-v4", Level3, "Westmere,+abm,+avx,+avx2,+bmi1,+bmi2,+f16c,+fma,+movbe,+xsave")]
    [InlineData("Haswell-v4", "SandyBridge-v1", "avx xsave", "Westmere")]
    public void The_model_is_the_best_that_all_hosts_have(string a, string b, string flagsOfB, string model) =>
        Assert.Equal(
            model,
            CpuModels.BestOf([
                new(a.Split(' '), $"{Level3} ssbd pcid".Split(' ')),
                new(b.Split(' '), flagsOfB.Split(' ')),
            ])
        );

    [Theory]
    [InlineData("", null)]
    [InlineData(", cpu-model: Haswell-v4", "Haswell-v4")]
    public async Task An_existing_guest_keeps_its_model(string recorded, string? kept)
    {
        var next = await Choice().WithModelAsync(Guest(recorded), Guest(""), default);

        Assert.Equal(kept, next.Resources[0].Text("cpu-model"));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_new_guest_gets_the_level_that_current_systems_need_and_qemu_accepts_it()
    {
        var guest = (await Choice().WithModelAsync(null, Guest(""), default)).Resources[0];

        Assert.Contains("+avx2", guest.Text("cpu-model"));
        Assert.Null(await GuestProcessor.FindObstacleAsync(guest, default));
        var lacking = Guest(", cpu-model: 'Westmere,+avx512f'").Resources[0];
        Assert.Contains("avx512f", await GuestProcessor.FindObstacleAsync(lacking, default));
    }

    private static RoleSpec Guest(string keys) =>
        TestRole.Of($"{{ type: virtual-machine, disks: /srv/vm.raw, accel: tcg{keys} }}");

    private static CpuModelChoice Choice()
    {
        var node = new NodeRecord
        {
            Name = TestRole.Node,
            Kind = NodeKind.Member,
            Voter = true,
            Address = "127.0.0.1",
            ApiPort = 1,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };
        var view = ClusterView.Empty with { Nodes = ClusterView.Empty.Nodes.Add(node.Name, new(node, 1)) };
        return new(node.Name, null, view, GuestProcessor.FlagsFormat);
    }
}
