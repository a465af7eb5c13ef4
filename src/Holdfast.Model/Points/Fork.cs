namespace Holdfast.Model.Points;

/// <summary>The record that a recovery took an item back. Its restore points in between are abandoned.</summary>
/// <param name="Item">A key from <see cref="ForkHistory"/>.</param>
/// <param name="Point">The time whose data was put into service.</param>
/// <param name="At">When that happened.</param>
public sealed record Fork(string Item, DateTimeOffset Point, DateTimeOffset At);
