using System.Globalization;
using Holdfast.Cluster;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Naming;
using Holdfast.Management.Repository.Queries;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>What the query of a list says.</summary>
internal static class ListQueries
{
    /// <summary>One value; null when it is not given.</summary>
    public static string? Text(HttpContext http, string name) => http.Request.Query[name].ToString() is { Length: > 0 } text ? name == "node" ? NodeName.Normalize(text) : text : null;

    /// <summary>A time; null when it is not given.</summary>
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static DateTimeOffset? Time(HttpContext http, string name) => Text(http, name) is not { } text ? null
        : TimeInput.TryParse(text, TimeZoneInfo.Utc, TimeProvider.System, out var time, out var problem) ? time.ToUniversalTime()
        : throw Invalid(name, $"{problem}. {TimeInput.Hint.TrimEnd('.')}");

    /// <summary>Adds what every list takes.</summary>
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static T Paged<T>(HttpContext http, T query)
        where T : ListQuery
    {
        var limit = Text(http, "limit") is not { } text ? 100 : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= ListQuery.MostRows ? count
            : throw Invalid("limit", $"'{text}' is not a number from 1 to {ListQuery.MostRows}");
        return query with { After = Text(http, "after"), Limit = limit, From = Time(http, "from"), To = Time(http, "to") };
    }

    public static HoldfastException Invalid(string field, string message) => new(ErrorKind.Invalid, "request.invalid", $"{field}: {message}.", "Nothing was changed.");
}
