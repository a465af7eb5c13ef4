namespace Holdfast.Sync.Reconciling;

/// <summary>One of two endpoints. Under a one-way rule, the left one is the source.</summary>
internal enum Side : byte
{
    Left,
    Right,
}

internal static class Sides
{
    public static IReadOnlyList<Side> Both { get; } = [Side.Left, Side.Right];

    public static Side Other(this Side side) => side == Side.Left ? Side.Right : Side.Left;
}

/// <summary>One value for each side.</summary>
internal readonly record struct Pair<T>(T Left, T Right)
{
    public T this[Side side] => side == Side.Left ? Left : Right;

    public Pair<T> With(Side side, T value) => side == Side.Left ? new(value, Right) : new(Left, value);
}
