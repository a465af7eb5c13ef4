namespace Holdfast.Protection.Images;

/// <summary>A run of an image that is all zeroes, or all stored data.</summary>
public readonly record struct ImageExtent(long Length, bool IsZero);
