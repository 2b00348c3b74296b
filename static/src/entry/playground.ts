import "../dev/playground";
