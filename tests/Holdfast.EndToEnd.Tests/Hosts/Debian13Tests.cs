using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Hosts;

[Tier(Tier.Lab), Area(Area.Hosts)]
public sealed class Debian13Tests(Debian13Tests.Trixie lab, ITestOutputHelper output)
    : DebianHostTests(lab, output),
        IClassFixture<Debian13Tests.Trixie>
{
    [RootFact]
    public Task A_quadlet_container_is_fenced() => RunsOnOneNodeAsync("A Quadlet container");

    // Debian 12's podman-compose 1.0.3 cannot start a container on the host's network.
    [RootFact]
    public Task A_compose_file_is_fenced() => RunsOnOneNodeAsync("A Compose file");

    public sealed class Trixie() : DebianLab("trixie");
}
