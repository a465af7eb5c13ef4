using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Hosts;

[Tier(Tier.Lab), Area(Area.Hosts)]
public sealed class Debian12Tests(Debian12Tests.Bookworm lab, ITestOutputHelper output)
    : DebianHostTests(lab, output),
        IClassFixture<Debian12Tests.Bookworm>
{
    public sealed class Bookworm() : DebianLab("bookworm");
}
