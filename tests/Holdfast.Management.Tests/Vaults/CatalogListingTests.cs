using System.Text;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CatalogListingTests
{
    [Fact]
    public async Task The_whole_list_of_an_earlier_release_is_one_page_whose_facts_are_listed_again_later()
    {
        var released = Encoding.UTF8.GetBytes(
            """[{"id":"a1","time":"2026-01-01T00:00:00Z","hostname":"a","paths":[],"tags":[],"consistency":"live"}]"""
        );

        var pages = await CatalogListing.ReadAsync([new(1, 1)], _ => Task.FromResult(released)).ToListAsync();

        Assert.Empty(Assert.Single(pages).Unchanged);
        Assert.Equal(0, Assert.Single(pages[0].Entries).Facts!.Revision);
    }
}
