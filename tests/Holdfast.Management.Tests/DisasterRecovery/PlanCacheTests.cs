using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.DisasterRecovery;

namespace Holdfast.Management.Tests.DisasterRecovery;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class PlanCacheTests
{
    private static readonly PlannedRecovery Planned = new(
        new()
        {
            Scenario = "volume",
            Title = "Recover",
            Cluster = "shop",
            ClusterId = "1",
        },
        "a"
    );
    private static readonly VaultInfo Vault = new(
        "main",
        "/srv/vault",
        "/etc/key",
        null,
        3,
        null,
        null,
        false,
        "1",
        false
    );
    private static readonly DisasterRecoveryRequest Asked = new("volume", "main", OptionsOf("db"));
    private static readonly DisasterRecoveryRequest Confirmed = Asked with
    {
        Node = "a",
        Options = OptionsOf("db"),
        Fingerprint = Planned.Plan.Fingerprint,
    };

    private readonly PlanCache _cache = new(TimeProvider.System);

    public PlanCacheTests() => _cache.Save(Asked, Vault, Planned);

    [Fact]
    public void A_shown_plan_starts_once_without_planning_again()
    {
        Assert.Same(Planned, _cache.Take(Confirmed, Vault with { }));
        Assert.Null(_cache.Take(Confirmed, Vault));
    }

    [Fact]
    public void A_new_backup_needs_a_new_plan() => Assert.Null(_cache.Take(Confirmed, Vault with { Snapshots = 4 }));

    [Fact]
    public void Any_other_request_needs_a_new_plan() =>
        Assert.All(
            [
                Confirmed with
                {
                    Fingerprint = "0",
                },
                Confirmed with
                {
                    Node = "b",
                },
                Confirmed with
                {
                    Cluster = "other",
                },
                Confirmed with
                {
                    Scenario = "site",
                },
                Confirmed with
                {
                    Options = OptionsOf("web"),
                },
            ],
            request =>
            {
                _cache.Save(Asked, Vault, Planned);
                Assert.Null(_cache.Take(request, Vault));
            }
        );

    private static Dictionary<string, string> OptionsOf(string volume) => new() { ["volume"] = volume };
}
