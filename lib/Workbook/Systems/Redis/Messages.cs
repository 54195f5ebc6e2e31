using Workbook.Sim;

namespace Workbook.Redis;

/// <summary>A client adds an order to the set.</summary>
internal sealed record AddOrder(string Order) : Message, IRequest<AddOrderReply>;

/// <summary>The primary confirms an order.</summary>
internal sealed record AddOrderReply : Message;

/// <summary>A client asks for the whole set.</summary>
internal sealed record ReadOrders : Message, IRequest<ReadOrdersReply>;

/// <summary>The orders that the primary has, the oldest first.</summary>
internal sealed record ReadOrdersReply(IReadOnlyList<string> Orders) : Message;

/// <summary>The primary sends all its orders, so one copy makes up for any lost one.</summary>
internal sealed record Copy(IReadOnlyList<string> Orders) : Message;

/// <summary>The replica says how many of the orders it has.</summary>
internal sealed record CopyReply(int Count) : Message;
